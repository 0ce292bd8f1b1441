/** Code that uses Proton-J's private members. Check it when that library is upgraded. */
@NullMarked
package com.babelqueue.connect.broker.amqp.internal;

import org.jspecify.annotations.NullMarked;
