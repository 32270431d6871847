package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import org.junit.jupiter.api.Test;

/** The bytes submitted to the log do not change when the encoded transaction is used again. */
class EncodedTransactionTest {
    private static final Transaction.Body BODY = new Transaction.ExpireSession(new SessionId(5), 7);

    private final EncodedTransaction draft =
            EncodedTransaction.of(StateHarness.transaction(0, BODY).origin(), BODY);

    @Test
    void takingTheBytesAgainReturnsASeparateCopy() {
        byte[] first = draft.take(1_000);

        byte[] second = draft.take(2_000);

        assertThat(TransactionCodec.decode(first).timeMillis()).isEqualTo(1_000);
        assertThat(TransactionCodec.decode(second).timeMillis()).isEqualTo(2_000);
        assertThat(draft.take()).isNotSameAs(second);
    }

    @Test
    void renumberingDoesNotChangeBytesAlreadyTaken() {
        long number = draft.decode().origin().number();
        byte[] first = draft.take();

        draft.renumber(number + 1);

        assertThat(TransactionCodec.decode(first).origin().number()).isEqualTo(number);
        assertThat(TransactionCodec.decode(draft.take()).origin().number()).isEqualTo(number + 1);
    }
}
