/**
 * The demonstration behind {@code mvn -Pquickstart verify}. {@link
 * com.babelqueue.connect.quickstart.Launcher} has the modules built that it needs and starts {@link
 * com.babelqueue.connect.quickstart.Quickstart}, whose JVM holds Kafka, the Connect worker and the
 * screen; each broker and its plain client run as a {@link
 * com.babelqueue.connect.quickstart.scene.Scene} in a JVM of their own, so that no two brokers'
 * clients share a class path.
 */
package com.babelqueue.connect.quickstart;
