package com.babelqueue.connect.broker.sqs.internal;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.SqsException;

/** Parses SQS's JSON responses as a stream, skipping unknown and null members. Not thread-safe. */
final class ResponseJson {
  /**
   * The parser factory. It does not intern names, since attribute names are untrusted and unlimited
   * in number.
   */
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
          .build();

  private static final int MAX_ERROR_BYTES = 64 * 1024;

  private final JsonParser json;

  private ResponseJson(JsonParser json) {
    this.json = json;
  }

  /** Parses the response to {@code ReceiveMessage}. */
  static List<Message> messages(InputStream body) throws IOException {
    return read(body, ResponseJson::messageList);
  }

  static BatchResult batchResult(InputStream body) throws IOException {
    return read(body, ResponseJson::entryLists);
  }

  /**
   * Parses an error response into the SDK's exception.
   *
   * @param skew how far the system's clock is ahead of the time that the request was signed with
   */
  static AwsServiceException error(SdkHttpResponse head, InputStream body, Duration skew)
      throws IOException {
    InputStream start = new ByteArrayInputStream(body.readNBytes(MAX_ERROR_BYTES));
    Map<String, String> members;
    try {
      members = read(start, ResponseJson::texts);
    } catch (IOException e) {
      // The body is not JSON, such as a proxy's error page, so the status must suffice.
      members = Map.of();
    }
    String text = members.getOrDefault("message", members.get("Message"));
    return SqsException.builder()
        .awsErrorDetails(
            AwsErrorDetails.builder()
                .serviceName("Sqs")
                .errorCode(errorCode(head, members.get("__type")))
                .errorMessage(text)
                .sdkHttpResponse(head)
                .build())
        .message(text)
        .statusCode(head.statusCode())
        .requestId(head.firstMatchingHeader("x-amzn-RequestId").orElse(null))
        .clockSkew(skew)
        .build();
  }

  /**
   * Extracts the error code from {@code Code;Sender}, {@code Code:address} or {@code
   * namespace#Code}.
   */
  private static @Nullable String errorCode(SdkHttpResponse head, @Nullable String type) {
    String code =
        head.firstMatchingHeader("x-amzn-query-error")
            .or(() -> head.firstMatchingHeader("x-amzn-ErrorType"))
            .orElse(type);
    return code == null ? null : code.replaceFirst("[;:].*", "").replaceFirst(".*#", "");
  }

  private static <R> R read(InputStream body, Part<R> part) throws IOException {
    try (JsonParser json = JSON.createParser(body)) {
      JsonToken first = json.nextToken();
      if (first != null && first != JsonToken.START_OBJECT) {
        throw new IOException("the response is not a JSON object");
      }
      return part.read(new ResponseJson(json));
    } catch (JsonProcessingException e) {
      // The cause is omitted because it quotes the response.
      throw new IOException("the response is not valid JSON");
    }
  }

  /** Moves to the next member's value and returns the member's name; null at the object's end. */
  private @Nullable String nextMember() throws IOException {
    String name = json.nextFieldName();
    while (name != null && json.nextToken() == JsonToken.VALUE_NULL) {
      name = json.nextFieldName();
    }
    return name;
  }

  private boolean nextElement() throws IOException {
    return json.nextToken() == JsonToken.START_OBJECT;
  }

  private List<Message> messageList() throws IOException {
    List<Message> messages = new ArrayList<>();
    for (String name = nextMember(); name != null; name = nextMember()) {
      if (name.equals("Messages")) {
        while (nextElement()) {
          messages.add(message());
        }
      } else {
        json.skipChildren();
      }
    }
    return messages;
  }

  private Message message() throws IOException {
    Message.Builder message = Message.builder();
    for (String name = nextMember(); name != null; name = nextMember()) {
      switch (name) {
        case "MessageId" -> message.messageId(json.getText());
        case "ReceiptHandle" -> message.receiptHandle(json.getText());
        case "Body" -> message.body(json.getText());
        case "Attributes" -> message.attributesWithStrings(texts());
        case "MessageAttributes" -> message.messageAttributes(attributes());
        default -> json.skipChildren();
      }
    }
    return message.build();
  }

  private Map<String, String> texts() throws IOException {
    Map<String, String> texts = new HashMap<>();
    for (String name = nextMember(); name != null; name = nextMember()) {
      texts.put(name, json.getText());
      json.skipChildren();
    }
    return texts;
  }

  private Map<String, MessageAttributeValue> attributes() throws IOException {
    Map<String, MessageAttributeValue> attributes = new HashMap<>();
    for (String name = nextMember(); name != null; name = nextMember()) {
      attributes.put(name, attribute());
    }
    return attributes;
  }

  private MessageAttributeValue attribute() throws IOException {
    MessageAttributeValue.Builder value = MessageAttributeValue.builder();
    for (String name = nextMember(); name != null; name = nextMember()) {
      switch (name) {
        case "DataType" -> value.dataType(json.getText());
        case "StringValue" -> value.stringValue(json.getText());
        case "BinaryValue" ->
            value.binaryValue(SdkBytes.fromByteArrayUnsafe(json.getBinaryValue()));
        default -> json.skipChildren();
      }
    }
    return value.build();
  }

  private BatchResult entryLists() throws IOException {
    BatchResult result = new BatchResult(new HashSet<>(), new ArrayList<>());
    for (String name = nextMember(); name != null; name = nextMember()) {
      switch (name) {
        case "Successful" -> {
          while (nextElement()) {
            result.successful().add(entryId());
          }
        }
        case "Failed" -> {
          while (nextElement()) {
            Map<String, String> entry = texts();
            result
                .failed()
                .add(
                    BatchResultErrorEntry.builder()
                        .id(entry.get("Id"))
                        .code(entry.getOrDefault("Code", "UnknownError"))
                        .senderFault(Boolean.valueOf(entry.get("SenderFault")))
                        .build());
          }
        }
        default -> json.skipChildren();
      }
    }
    return result;
  }

  private String entryId() throws IOException {
    String id = "";
    for (String name = nextMember(); name != null; name = nextMember()) {
      if (name.equals("Id")) {
        id = json.getText();
      }
      json.skipChildren();
    }
    return id;
  }

  @FunctionalInterface
  private interface Part<R> {
    R read(ResponseJson response) throws IOException;
  }
}
