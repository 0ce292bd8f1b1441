/**
 * Reads JSON Schema and Avro files for the transforms. {@code PayloadSchema} and {@code
 * DraftSevenSchema} validate a value. {@code StructSchemas}, {@code BodySchema}, {@code FullSchema}
 * and {@code AvroSchema} derive a Connect schema.
 */
@NullMarked
package com.babelqueue.connect.schema;

import org.jspecify.annotations.NullMarked;
