/** Runs the commands, connectors and examples of the README and the manual from their text. */
package com.babelqueue.connect.manual;
