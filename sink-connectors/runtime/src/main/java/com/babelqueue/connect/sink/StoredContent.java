package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.message.NativeHeader;
import java.util.List;

/** The body and headers that a source reads from a message that the sink has sent. */
@SuppressWarnings("ArrayRecordComponent") // Never compared or modified.
public record StoredContent(byte[] body, List<NativeHeader> headers) {}
