package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.Previous;
import io.fluxkeeper.core.protocol.ReadResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.WatchItem;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats replies and stream items as text, so that they can be compared. */
final class ResponseText {
    private ResponseText() {}

    /** Omits the message of an error. */
    static String text(ServerReply reply) {
        if (reply instanceof ServerReply.Data data) {
            return "Data " + data.zxid() + " " + Arrays.toString(data.data()) + " " + data.stat();
        } else if (reply instanceof ServerReply.Listed) {
            return wholly(reply);
        } else if (reply instanceof Refused r) {
            return new Refused(
                            r.zxid(), r.code(), r.path(), "", r.failedOperation(), r.expected(), r.actual(), r.resume())
                    .toString();
        }
        return reply instanceof ServerReply.WriteReply write ? text(write) : reply.toString();
    }

    private static String text(ServerReply.WriteReply reply) {
        if (reply instanceof ServerReply.DataSet set) {
            return "DataSet " + set.zxid() + " " + set.stat() + text(set.previous());
        } else if (reply instanceof ServerReply.Deleted deleted) {
            return "Deleted " + deleted.zxid() + text(deleted.previous());
        } else if (reply instanceof ServerReply.MultiDone done) {
            return "MultiDone " + done.zxid() + text(done.results());
        } else if (reply instanceof ServerReply.Chosen chosen) {
            return "Chosen " + chosen.zxid() + " " + chosen.held() + text(chosen.results());
        }
        return reply.toString();
    }

    private static String text(List<OperationResult> results) {
        StringBuilder all = new StringBuilder();
        for (OperationResult result : results) {
            if (result instanceof OperationResult.DataSet set) {
                all.append(" DataSet ").append(set.stat()).append(text(set.previous()));
            } else if (result instanceof OperationResult.Deleted deleted) {
                all.append(" Deleted").append(text(deleted.previous()));
            } else {
                all.append(' ').append(result);
            }
        }
        return all.toString();
    }

    private static String text(@Nullable Previous previous) {
        return previous == null ? "" : " before " + Arrays.toString(previous.data()) + " " + previous.stat();
    }

    /** Includes the message of an error. */
    static String wholly(ServerReply reply) {
        if (reply instanceof ServerReply.ManyRead many) {
            return many.zxid() + " "
                    + many.results().stream().map(ResponseText::text).toList();
        } else if (reply instanceof ServerReply.Listed page) {
            return page.zxid() + " " + page.stat() + page.more()
                    + page.children().stream()
                            .map(child -> child.name() + Arrays.toString(child.data()) + child.stat())
                            .toList();
        } else if (reply instanceof ServerReply.History page) {
            return page.zxid() + " " + page.next()
                    + page.entries().stream()
                            .map(entry ->
                                    entry.zxid() + " " + entry.type() + Arrays.toString(entry.data()) + entry.stat())
                            .toList();
        } else if (reply instanceof ServerReply.AllRead all) {
            return all.replies().stream().map(ResponseText::wholly).toList().toString();
        } else if (reply instanceof ServerReply.SessionOpened opened) {
            return "SessionOpened " + opened.session();
        }
        return reply instanceof Refused ? reply.toString() : text(reply);
    }

    private static String text(ReadResult result) {
        return result instanceof ReadResult.Data data ? Arrays.toString(data.data()) + data.stat() : result.toString();
    }

    /** Omits the item's history hash and its index in the transaction. */
    static String withoutPlace(WatchItem item) {
        return item instanceof WatchItem.Changed c
                ? text(new WatchItem.Changed(c.zxid(), 0, c.last(), c.type(), c.path(), c.stat(), c.data()))
                : text(item);
    }

    /** Omits the item's history hash, which depends on all earlier changes. */
    static String text(WatchItem item) {
        if (item instanceof WatchItem.Changed c) {
            return c.type() + " " + c.path() + " " + c.zxid() + " " + c.ordinal() + (c.last() ? " last " : " ")
                    + Arrays.toString(c.data()) + " " + c.stat();
        } else if (item instanceof WatchItem.Present p) {
            return "PRESENT " + p.path() + " " + p.zxid() + " " + Arrays.toString(p.data()) + " " + p.stat();
        }
        return item.getClass().getSimpleName() + " " + item.zxid();
    }
}
