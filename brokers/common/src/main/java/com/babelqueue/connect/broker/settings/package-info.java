/** The configuration that all connectors share: common keys, validators and task settings. */
@NullMarked
package com.babelqueue.connect.broker.settings;

import org.jspecify.annotations.NullMarked;
