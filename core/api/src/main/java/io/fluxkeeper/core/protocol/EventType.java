package io.fluxkeeper.core.protocol;

/** The kind of change that a watch reports. */
public enum EventType {
    CREATED,
    DATA_CHANGED,
    DELETED
}
