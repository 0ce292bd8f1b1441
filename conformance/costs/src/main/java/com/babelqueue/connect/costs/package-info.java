/** Records what each test class and build step costs, for {@code .ci/measure}. Needs Linux. */
@NullMarked
package com.babelqueue.connect.costs;

import org.jspecify.annotations.NullMarked;
