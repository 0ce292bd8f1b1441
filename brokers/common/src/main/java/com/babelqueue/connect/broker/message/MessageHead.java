package com.babelqueue.connect.broker.message;

import java.util.List;

/**
 * The properties and headers of a message.
 *
 * @param headers the headers, with plain Java values or {@link LabeledValue}s; the list is not
 *     copied
 */
public record MessageHead(MessageProperties properties, List<NativeHeader> headers) {}
