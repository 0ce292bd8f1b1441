version: 2
updates:
  # All versions stand in the root pom.xml; docs/development/dependencies.md tells what else to look at.
  - package-ecosystem: maven
    directory: /
    schedule: {interval: weekly}
    groups:
      patches:
        update-types: [patch]
  - package-ecosystem: pip
    directory: /docs/site
    schedule: {interval: monthly}
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule: {interval: weekly}
