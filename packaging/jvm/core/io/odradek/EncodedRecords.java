package io.odradek;

import java.lang.reflect.Constructor;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.Serdes;

/**
 * Sends and reads records that have a schema as the text of their JSON. The broker converts them, so a test needs no serializer.
 *
 * <p>The latest schema of the subject TOPIC-value encodes a value, and that of TOPIC-key a key, if there is one. A record is sent through the
 * broker's HTTP port, so the deadline and the properties of this view count only for reading.
 */
public final class EncodedRecords extends TypedRecords<String, String> {
    private static final int PAGE_RECORDS = 500;
    private static final int PAGE_VALUE_BYTES = 8192; // with this size, a response may have the most records
    private static final int METADATA_FIELDS = 6; // kafka-clients 2.8 also needs a checksum
    private static final int CHECKSUM_AT = 4;

    private final String keySubject; // null for TOPIC-key
    private final String valueSubject; // null for TOPIC-value

    EncodedRecords(Odradek odradek, Duration timeout, Map<String, Object> properties, String keySubject, String valueSubject) {
        super(odradek, new RecordCodec<>(Serdes.String(), Serdes.String()), timeout, properties);
        this.keySubject = keySubject;
        this.valueSubject = valueSubject;
    }

    /** Returns a copy that encodes keys by this subject. An empty one leaves them plain. */
    public EncodedRecords keySubject(String subject) {
        return new EncodedRecords(odradek, timeout, properties, Objects.requireNonNull(subject), valueSubject);
    }

    /** Returns a copy that encodes values by this subject. */
    public EncodedRecords valueSubject(String subject) {
        return new EncodedRecords(odradek, timeout, properties, keySubject, Objects.requireNonNull(subject));
    }

    @Override
    public EncodedRecords within(Duration timeout) {
        return new EncodedRecords(odradek, Objects.requireNonNull(timeout), properties, keySubject, valueSubject);
    }

    @Override
    public EncodedRecords withProperties(Map<String, ?> added) {
        return new EncodedRecords(odradek, timeout, propertiesWith(added), keySubject, valueSubject);
    }

    @Override
    public RecordMetadata send(ProducerRecord<String, String> record) {
        odradek.requireOpen();
        long timestamp = record.timestamp() != null ? record.timestamp() : System.currentTimeMillis();
        Map<String, Object> request = new HashMap<>(Map.of("topic", record.topic(), "timestamp", timestamp, "create_topic", true, "headers", headersOf(record)));
        request.put("partition", record.partition());
        request.put("key", record.key());
        request.put("value", record.value() != null ? record.value() : Json.NULL);
        request.put("value_subject", valueSubject != null ? valueSubject : record.topic() + "-value");
        Map<String, Object> sent = produce(request, record.topic());
        return metadata(new TopicPartition(record.topic(), ((Long) sent.get("partition")).intValue()), (Long) sent.get("offset"), timestamp);
    }

    @Override
    List<ConsumerRecord<String, String>> decode(List<ConsumerRecord<byte[], byte[]>> records) {
        Map<String, Map<?, ?>> shown = new HashMap<>(); // by the places of the records
        List<ConsumerRecord<String, String>> decoded = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            String place = RecordCodec.placeOf(record);
            if (!shown.containsKey(place)) readPage(record, shown);
            Map<?, ?> found = shown.remove(place);
            if (found == null) throw new OdradekException("the record at " + place + " was deleted before it could be decoded");
            decoded.add(RecordCodec.withParts(record, textOf(record, "key", record.key(), found), textOf(record, "value", record.value(), found)));
        }
        return decoded;
    }

    private Map<String, Object> produce(Map<String, Object> request, String topic) {
        int node = odradek.ports.running().get(0);
        if (request.get("key") != null && !"".equals(keySubject)) {
            Map<String, Object> withSubject = new HashMap<>(request);
            withSubject.put("key_subject", keySubject != null ? keySubject : topic + "-key");
            try {
                return odradek.ports.post(node, "produce", withSubject);
            } catch (OdradekException refusal) {
                // Most topics have plain keys. If the value's subject is the missing one, the next request says so.
                if (keySubject != null || !"RESOURCE_NOT_FOUND".equals(refusal.error())) throw refusal;
            }
        }
        return odradek.ports.post(node, "produce", request);
    }

    private void readPage(ConsumerRecord<?, ?> first, Map<String, Map<?, ?>> into) {
        Map<String, Object> query = Map.of("topic", first.topic(), "partition", first.partition(), "from", Long.toString(first.offset()),
                "limit", PAGE_RECORDS, "decode", true, "value_bytes", PAGE_VALUE_BYTES);
        for (Object each : (List<?>) odradek.ports.post(odradek.ports.running().get(0), "records", query).get("records")) {
            Map<?, ?> found = (Map<?, ?>) each;
            into.put(RecordCodec.placeOf(first.topic(), first.partition(), (Long) found.get("offset")), found);
        }
    }

    /** Returns the JSON of the key or the value, or its text if it names no schema. */
    private String textOf(ConsumerRecord<?, ?> record, String name, byte[] bytes, Map<?, ?> found) {
        if (bytes == null) return null;
        Map<?, ?> part = (Map<?, ?>) found.get(name);
        // A key of binary numbers may begin like a schema's id.
        if (name.equals("value") && part.containsKey("decode_error")) {
            throw new OdradekException("the value at " + RecordCodec.placeOf(record) + " does not decode by " + part.get("decode_error"));
        }
        Map<?, ?> json = (Map<?, ?>) part.get("decoded");
        if (json == null) return new String(bytes, StandardCharsets.UTF_8);
        if (!json.containsKey("cut")) return (String) json.get("text");
        Map<String, Object> query = Map.of("topic", record.topic(), "partition", record.partition(), "offset", record.offset(), "part", name, "decode", true);
        return odradek.ports.getText(odradek.ports.running().get(0), "record" + Ports.query(query));
    }

    private static List<Object> headersOf(ProducerRecord<?, ?> record) {
        List<Object> headers = new ArrayList<>();
        for (Header header : record.headers()) {
            headers.add(header.value() == null ? Map.of("key", header.key(), "value", Json.NULL)
                    : Map.of("key", header.key(), "value_base64", Base64.getEncoder().encodeToString(header.value())));
        }
        return headers;
    }

    private static RecordMetadata metadata(TopicPartition partition, long offset, long timestamp) {
        Constructor<?> constructor = Stream.of(RecordMetadata.class.getConstructors()).min(Comparator.comparingInt(Constructor::getParameterCount)).orElseThrow();
        List<Object> fields = new ArrayList<>(List.of(partition, offset, 0, timestamp, -1, -1));
        if (constructor.getParameterCount() > METADATA_FIELDS) fields.add(CHECKSUM_AT, null);
        try {
            return (RecordMetadata) constructor.newInstance(fields.toArray());
        } catch (ReflectiveOperationException failure) {
            throw new OdradekException("the record is written, but this release of kafka-clients has an unknown RecordMetadata: " + failure, failure);
        }
    }
}
