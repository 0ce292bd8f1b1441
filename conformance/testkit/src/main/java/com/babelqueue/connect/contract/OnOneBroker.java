package com.babelqueue.connect.contract;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test of a contract that runs only in the class with the tag {@code reference}, or where
 * {@code -Dit.test} names its class. It tests the shared engine, or strikes on one connector what
 * {@link DeploymentContract} strikes on all.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Tag("one-broker")
public @interface OnOneBroker {}
