/**
 * What the command line asks a plugin, and the forms of the answers. The two may be of different
 * releases.
 */
@NullMarked
package com.babelqueue.connect.broker.questions;

import org.jspecify.annotations.NullMarked;
