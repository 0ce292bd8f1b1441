/**
 * Single-message transforms that apply the contract to records of any connector. Start with {@link
 * com.babelqueue.connect.transforms.ProjectHeaders}.
 *
 * <p>{@link com.babelqueue.connect.transforms.SchemaVersionGate} belongs first in a chain (GATE-1),
 * and {@link com.babelqueue.connect.transforms.ReconcileAttempts} before {@code ProjectHeaders}
 * with {@code attempts=keep-header}. {@link com.babelqueue.connect.transforms.WrapPayload} wraps
 * other records in envelopes, and {@link com.babelqueue.connect.transforms.ExtractPayload} unwraps
 * them. {@link com.babelqueue.connect.transforms.ValidateEnvelope} and {@link
 * com.babelqueue.connect.transforms.ValidatePayload} pass only valid messages. {@link
 * com.babelqueue.connect.transforms.MeshEvent} converts to and from another format. All of them
 * leave null values and already dead-lettered records unchanged ({@link
 * com.babelqueue.connect.transforms.RecordTransform}), and each instance is independent, so the
 * worker may create any number.
 *
 * <p>{@link com.babelqueue.connect.transforms.ContentMatches}, {@link
 * com.babelqueue.connect.transforms.UrnMatches}, {@link
 * com.babelqueue.connect.transforms.IsAcceptable} and {@link
 * com.babelqueue.connect.transforms.IsDeadLettered} are predicates, which select the records that
 * any transform is applied to.
 */
@NullMarked
package com.babelqueue.connect.transforms;

import org.jspecify.annotations.NullMarked;
