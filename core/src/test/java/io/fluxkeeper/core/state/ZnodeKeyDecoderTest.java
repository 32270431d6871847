package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ZnodeKeyDecoderTest {
    private static final String ALPHABET = "\1\1\1/aab.\u20ac\2~\177";

    @Test
    void aKeyGivesTheSameResultsWhateverKeyPrecedesIt() {
        SplittableRandom random = new SplittableRandom(1);
        ZnodeKeyDecoder decoder = new ZnodeKeyDecoder();
        String previous = "\1aa\1b.\1a";
        for (int i = 0; i < 2_000; i++) {
            StringBuilder built = new StringBuilder(previous.substring(0, random.nextInt(previous.length() + 1)));
            random.ints(random.nextInt(5), 0, ALPHABET.length()).forEach(at -> built.append(ALPHABET.charAt(at)));
            String key = built.toString();
            String path = StateTable.ZNODES.keyOf(key);
            decoder.next(previous);

            assertThat(decoder.next(key)).isEqualTo(RowHash.ofKey(StateTable.ZNODES, key));
            if (catchThrowable(() -> ZnodePath.of(path)) == null) {
                assertThat(decoder.path()).isEqualTo(path);
            } else {
                assertThat(catchThrowable(decoder::path)).as(path).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }
}
