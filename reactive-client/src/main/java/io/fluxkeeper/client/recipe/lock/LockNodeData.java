package io.fluxkeeper.client.recipe.lock;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.recipe.support.RandomSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The JSON data of a lock node.
 *
 * @param holder the holder's name, or null
 * @param id a random id that identifies this acquisition
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
record LockNodeData(
        @JsonProperty("holder") @Nullable String holder,
        @JsonProperty("id") String id) {
    private static final ObjectMapper JSON = new ObjectMapper();

    static LockNodeData newFor(@Nullable String holder) {
        return new LockNodeData(holder, Long.toHexString(RandomSource.current().nextLong()));
    }

    byte[] toBytes() {
        try {
            return JSON.writeValueAsBytes(this);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Extracts the holder's name. Data written by another library is returned as text. */
    static String holderOf(byte @Nullable [] data) {
        if (data == null) {
            return "";
        }
        try {
            LockNodeData note = JSON.readValue(data, LockNodeData.class);
            String holder = note == null ? null : note.holder();
            return holder == null ? "" : holder;
        } catch (IOException notJson) {
            return new String(data, StandardCharsets.UTF_8);
        }
    }
}
