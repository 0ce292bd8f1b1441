"""Gives each Base64 line of a file to the SDK's worker, and prints what became of it."""

import base64
import json
import logging
import sys

from babelqueue import BabelQueue, EnvelopeCodec

logging.disable()


def judge(body):
    verdict = {}

    def handle(data, _meta, envelope):
        verdict.update(urn=EnvelopeCodec.urn(envelope), attempts=envelope.get("attempts") or 0, data=data)

    app = BabelQueue("memory://", queue="shop", dead_letter=True)
    app.register(EnvelopeCodec.urn(EnvelopeCodec.decode_lenient(body)), handle)
    app.transport.publish("shop", body)
    app.consume(max_messages=1, timeout=0, handle_signals=False)
    if not verdict:
        return {"letter": app.transport.pop("shop.dlq", timeout=0).body}
    return verdict | {"conforms": EnvelopeCodec.accepts(EnvelopeCodec.decode(body))}


with open(sys.argv[1], encoding="ascii") as lines:
    for line in lines:
        print(json.dumps(judge(base64.b64decode(line).decode("utf-8", "surrogateescape"))))
