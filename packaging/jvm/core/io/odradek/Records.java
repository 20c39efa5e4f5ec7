package io.odradek;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;

/** Sends and reads records of text. {@link #bytes} and {@link #using(Serde, Serde)} give the same calls for other types. */
public final class Records extends TypedRecords<String, String> {
    Records(Odradek odradek, Duration timeout, Map<String, Object> properties) {
        super(odradek, new RecordCodec<>(Serdes.String(), Serdes.String()), timeout, properties);
    }

    /** Returns a view whose keys and values are bytes. */
    public TypedRecords<byte[], byte[]> bytes() {
        return using(Serdes.ByteArray(), Serdes.ByteArray());
    }

    /** Returns a view whose keys and values are JSON, which the broker's schema registry encodes and decodes. */
    public EncodedRecords encoded() {
        return new EncodedRecords(odradek, timeout, properties, null, null);
    }

    /** Returns a view with these serializers. The caller configures and closes them. */
    public <K, V> TypedRecords<K, V> using(Serde<K> keys, Serde<V> values) {
        return new TypedRecords<>(odradek, new RecordCodec<>(keys, values), timeout, properties);
    }

    /** Returns a view with keys of text, and with these two for values. The caller configures and closes them. */
    public <V> TypedRecords<String, V> using(Serializer<V> serializer, Deserializer<V> deserializer) {
        return using(Serdes.String(), Serdes.serdeFrom(serializer, deserializer));
    }

    @Override
    public Records within(Duration timeout) {
        return new Records(odradek, Objects.requireNonNull(timeout), properties);
    }

    @Override
    public Records withProperties(Map<String, ?> added) {
        return new Records(odradek, timeout, propertiesWith(added));
    }
}
