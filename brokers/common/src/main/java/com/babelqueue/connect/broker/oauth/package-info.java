/** Gets OAuth 2 tokens from an identity provider, for the brokers that accept them. */
@NullMarked
package com.babelqueue.connect.broker.oauth;

import org.jspecify.annotations.NullMarked;
