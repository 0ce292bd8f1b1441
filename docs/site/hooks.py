"""Lets the same Markdown work in the repository and on the site.

Files outside docs/ that mkdocs.yml lists under extra.include become pages. Links to any other file
outside docs/ lead to the repository. The descriptions of settings and metrics are plain text, since
Connect shows them too, so the pages that they name become links here.
"""

import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File

LINK = re.compile(r"\]\((?!https?:)([^)#\s]+)(#[^)\s]*|)\)")
GENERATED = "<!-- Generated"
NAMED_PAGE = re.compile(r"(?<= )docs/([\w/-]+\.md)")


def included(config):
    """The path on the site of each included file, by its path in the repository."""
    root = Path(config.config_file_path).parent
    return {
        file.relative_to(root).as_posix(): target.replace("*", file.stem)
        for pattern, target in config.extra["include"].items()
        for file in root.glob(pattern)
    }


def on_files(files, config):
    root = Path(config.config_file_path).parent
    for source, target in included(config).items():
        files.append(File.generated(config, target, abs_src_path=str(root / source)))
    return files


def on_page_markdown(markdown, page, config, files):
    targets = included(config)
    here = page.file.src_uri
    source = next((path for path, target in targets.items() if target == here), "docs/" + here)

    def relink(link):
        path = posixpath.normpath(posixpath.join(posixpath.dirname(source), link[1]))
        if path not in targets and not path.startswith("docs/"):
            return f"]({config.repo_url}/blob/main/{path}{link[2]})"
        target = targets.get(path, path.removeprefix("docs/"))
        return f"]({posixpath.relpath(target, posixpath.dirname(here) or '.')}{link[2]})"

    def link_page(name):
        target = posixpath.relpath(name[1], posixpath.dirname(here) or ".")
        title = files.get_file_from_path(name[1]).content_string.partition("\n")[0].removeprefix("# ")
        return f"[{title}]({target})"

    written, marker, generated = LINK.sub(relink, markdown).partition(GENERATED)
    return written + marker + NAMED_PAGE.sub(link_page, generated)
