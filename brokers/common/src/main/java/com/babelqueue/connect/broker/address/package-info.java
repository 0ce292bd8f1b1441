/** Parses a broker's address, and finds out which protocol the server there speaks. */
@NullMarked
package com.babelqueue.connect.broker.address;

import org.jspecify.annotations.NullMarked;
