package io.odradek;

import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serde;

/** Applies the user's serializers outside the clients. So all types share the clients, and a record that the test does not ask for is never decoded. */
final class RecordCodec<K, V> {
    // The constructor with all fields differs by release: 2.8 has it only with a checksum, and 4.0 only without.
    private static final int FIELDS = 11;
    private static final int CHECKSUM_AT = 5;
    private static final Constructor<?> CONSTRUCTOR = Stream.of(ConsumerRecord.class.getConstructors())
            .filter(each -> List.of(each.getParameterTypes()).contains(Optional.class))
            .min(Comparator.comparingInt(Constructor::getParameterCount)).orElseThrow();

    private final Serde<K> keys;
    private final Serde<V> values;

    RecordCodec(Serde<K> keys, Serde<V> values) {
        this.keys = Objects.requireNonNull(keys, "the Serde for keys is null");
        this.values = Objects.requireNonNull(values, "the Serde for values is null");
    }

    ProducerRecord<byte[], byte[]> encode(ProducerRecord<K, V> record) {
        String topic = record.topic();
        // A copy, because serializers may add headers.
        Headers headers = new ProducerRecord<>(topic, null, record.key(), record.value(), record.headers()).headers();
        byte[] key = keys.serializer().serialize(topic, headers, record.key());
        byte[] value = values.serializer().serialize(topic, headers, record.value());
        return new ProducerRecord<>(topic, record.partition(), record.timestamp(), key, value, headers);
    }

    ConsumerRecord<K, V> decode(ConsumerRecord<byte[], byte[]> record) {
        try {
            K key = record.key() == null ? null : keys.deserializer().deserialize(record.topic(), record.headers(), record.key());
            V value = record.value() == null ? null : values.deserializer().deserialize(record.topic(), record.headers(), record.value());
            return withParts(record, key, value);
        } catch (RuntimeException failure) {
            throw new OdradekException("the record at " + placeOf(record) + " cannot be deserialized: " + failure, failure);
        }
    }

    /** Returns a copy of the record with this key and value. */
    @SuppressWarnings("unchecked") // the constructor is that of ConsumerRecord
    static <K, V> ConsumerRecord<K, V> withParts(ConsumerRecord<byte[], byte[]> record, K key, V value) {
        List<Object> fields = new ArrayList<>();
        Collections.addAll(fields, record.topic(), record.partition(), record.offset(), record.timestamp(), record.timestampType(),
                record.serializedKeySize(), record.serializedValueSize(), key, value, record.headers(), record.leaderEpoch());
        if (CONSTRUCTOR.getParameterCount() > FIELDS) fields.add(CHECKSUM_AT, null);
        try {
            return (ConsumerRecord<K, V>) CONSTRUCTOR.newInstance(fields.toArray());
        } catch (ReflectiveOperationException failure) {
            throw new OdradekException("this release of kafka-clients has an unknown ConsumerRecord: " + failure, failure);
        }
    }

    static String placeOf(ConsumerRecord<?, ?> record) {
        return placeOf(record.topic(), record.partition(), record.offset());
    }

    static String placeOf(String topic, int partition, long offset) {
        return "offset " + offset + " of " + topic + "-" + partition;
    }
}
