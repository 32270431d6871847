package io.fluxkeeper.core.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FairAllowanceTest {
    private static final int MEBIBYTE = 1 << 20;

    private final FairAllowance allowance = empty();

    private static FairAllowance empty() {
        return new FairAllowance("key", (key, bytes, from, length) -> Arrays.hashCode(bytes));
    }

    @Test
    void usersBeyondTheMaximumShareOneAccountUntilTheNextMinute() {
        for (int minute = 0; minute < 2; minute++) {
            for (long user = 0; user < FairAllowance.USERS_MAX; user++) {
                assertThat(allowance.register(user)).isTrue();
                assertThat(allowance.register(user)).isFalse();
            }
            assertThat(allowance.register(-1)).isFalse();
            assertThat(allowance.admit(-1, 2 * MEBIBYTE)).isTrue();
            assertThat(allowance.admit(-2, 1)).isFalse();
            assertThat(allowance.admit(0, MEBIBYTE)).isTrue();
            assertThat(allowance.admit(0, 1)).isFalse();
            allowance.startMinute();
        }
    }

    @Test
    void admitsExactlyWhatLeavesAsMuchAsTheUserThenHolds() {
        Random random = new Random(2);
        for (int minute = 0; minute < 2; minute++) {
            Map<Integer, Integer> used = new HashMap<>();
            int left = FairAllowance.BYTES_PER_MINUTE;
            for (int i = 0; i < 100_000; i++) {
                int user = random.nextInt(3_000);
                int weight = 1 + random.nextInt(400);
                int account = used.size() < FairAllowance.USERS_MAX || used.containsKey(user) ? user : -1;
                boolean fits = used.getOrDefault(account, 0) + weight <= left - weight;
                assertThat(allowance.admit(user, weight)).isEqualTo(fits);
                if (fits) {
                    used.merge(account, weight, Integer::sum);
                    left -= weight;
                }
            }
            allowance.startMinute();
        }
        for (int half = FairAllowance.BYTES_PER_MINUTE / 2; half > 0; half /= 2) {
            assertThat(allowance.admit(half, half)).isTrue();
        }
    }

    @Test
    void aRestoredAllowanceDecidesAndHashesLikeTheOriginal() {
        Random random = new Random(1);
        for (int i = 0; i < 3_000; i++) {
            allowance.admit(random.nextInt(2_000), 500);
        }
        BinaryWriter row = new BinaryWriter();
        allowance.writeTo(row);
        FairAllowance restored = empty();
        restored.restore(new BinaryReader(row.toByteArray()));
        for (int i = 0; i < 30_000; i++) {
            int user = random.nextInt(2_000);
            assertThat(restored.admit(user, 500)).isEqualTo(allowance.admit(user, 500));
        }
        assertThat(restored.hash()).isEqualTo(allowance.hash());
    }
}
