package com.babelqueue.connect.broker.message;

import com.babelqueue.connect.broker.NativeHeader;
import java.util.List;

/**
 * The properties and headers of a message.
 *
 * @param headers in plain types or as {@link LabeledValue}; not copied
 */
public record MessageHead(MessageProperties properties, List<NativeHeader> headers) {}
