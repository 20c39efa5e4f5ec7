package io.odradek;

import java.util.LinkedHashMap;
import java.util.Map;

/** Chooses requests for a fault or a tap: those that match all that is set. */
public abstract class Filter<B extends Filter<B>> {
    final Map<String, Object> members = new LinkedHashMap<>();

    Filter() {}

    abstract B self();

    B with(String name, Object value) {
        members.put(name, value);
        return self();
    }

    public B topic(String topic) {
        return with("topic", topic);
    }

    public B partition(int partition) {
        return with("partition", partition);
    }

    public B group(String group) {
        return with("group", group);
    }

    public B transactionalId(String id) {
        return with("transactional_id", id);
    }

    public B clientId(String id) {
        return with("client_id", id);
    }
}
