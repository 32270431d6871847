package io.fluxkeeper.client.recipe.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.fluxkeeper.client.support.RandomSource;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.ZnodeData;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The JSON data of a lock node or of a consumer's znode.
 *
 * @param holder the owner's name, or null
 * @param id a random id that identifies the request
 */
public record OwnerData(
        @JsonProperty("holder") @Nullable String holder,
        @JsonProperty("id") String id) {
    /** Returns unique data. */
    public static byte[] newFor(@Nullable String holder) {
        String name = holder == null
                ? ""
                : "\"holder\":\"" + new String(JsonStringEncoder.getInstance().quoteAsString(holder)) + "\",";
        return ZnodeData.text("{" + name + "\"id\":\""
                + Long.toHexString(RandomSource.current().nextLong()) + "\"}");
    }

    /** Extracts the owner's name. Data written by another library is returned as text. */
    public static String holderOf(byte @Nullable [] data) {
        if (data == null) {
            return "";
        }
        try {
            OwnerData owner = Json.<OwnerData>of(OwnerData.class).read(data);
            return owner == null ? "" : Objects.requireNonNullElse(owner.holder(), "");
        } catch (IllegalArgumentException notJson) {
            return new String(data, UTF_8);
        }
    }
}
