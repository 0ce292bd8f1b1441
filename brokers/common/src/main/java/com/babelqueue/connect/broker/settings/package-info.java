/**
 * What the settings of all connectors share: the common keys, the form of a validator, and what a
 * task is given.
 */
@NullMarked
package com.babelqueue.connect.broker.settings;

import org.jspecify.annotations.NullMarked;
