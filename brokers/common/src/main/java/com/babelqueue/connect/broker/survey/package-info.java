/**
 * The description of a connector's queues, which a plugin gives to {@code check} and {@code apply}.
 * Begin with {@link com.babelqueue.connect.broker.survey.QueueSurvey}.
 */
@NullMarked
package com.babelqueue.connect.broker.survey;

import org.jspecify.annotations.NullMarked;
