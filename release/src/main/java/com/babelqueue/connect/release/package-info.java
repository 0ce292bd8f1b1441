/**
 * Makes the files of a release out of the plugin jars that a build has made. Begin with {@link
 * com.babelqueue.connect.release.Release}.
 */
package com.babelqueue.connect.release;
