package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.undo.Author;
import io.fluxkeeper.core.undo.UndoRecords;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The client of some records, as far as all of them agree on it.
 *
 * @param hash identifies the session, which semantics version 8 records only as this hash, and only for deletes
 * @param name null if it is not recorded
 * @param secret whether the name is an identity or an address, which not every reader may see
 */
record Writer(
        int hash, @Nullable SessionId session, @Nullable String name, boolean secret) {
    private static final Writer UNKNOWN = new Writer(UndoRecords.UNKNOWN_WRITER, null, null, false);
    private static final Writer SEVERAL = new Writer(UndoRecords.UNKNOWN_WRITER, null, "several clients", false);

    static Writer of(UndoRecords record) {
        Author author = record.author();
        if (author == null) {
            return new Writer(record.writer(), null, null, false);
        }
        String name = switch (author.kind()) {
            case ENSEMBLE -> "the ensemble";
            case OPERATOR -> author.name().isEmpty() ? "an operator" : "an operator at " + author.name();
            case ADDRESS, USER, IDENTITY -> author.name().isEmpty() ? null : author.name();
        };
        SessionId session = author.session().equals(SessionId.NONE) ? null : author.session();
        return new Writer(record.writer(), session, name, author.kind() != Author.Kind.ENSEMBLE);
    }

    boolean hasSession() {
        return hash != UndoRecords.UNKNOWN_WRITER;
    }

    /** Compares the sessions. Without one, as for a shell loop or the admin port, it compares the clients. */
    boolean mayBe(Writer other) {
        return hasSession() ? hash == other.hash : Objects.equals(name, other.name);
    }

    Writer plus(Writer other) {
        if (equals(other) || hasSession() && hash == other.hash && other.session == null) {
            return this;
        } else if (hasSession() && hash == other.hash && (session == null || session.equals(other.session))) {
            return other;
        } else if (name == null || other.name == null) {
            return UNKNOWN;
        }
        return name.equals(other.name) ? new Writer(UndoRecords.UNKNOWN_WRITER, null, name, secret) : SEVERAL;
    }

    @Nullable String describe(boolean seesClients) {
        if (name != null && (seesClients || !secret)) {
            return name;
        }
        return session == null ? null : "session " + session;
    }
}
