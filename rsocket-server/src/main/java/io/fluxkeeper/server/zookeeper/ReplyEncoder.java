package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.EncodedStrings;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.replica.contract.ResponseSize;
import io.fluxkeeper.core.session.ZooKeeperSessions;
import io.fluxkeeper.core.watch.WatchedEvent;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Encodes responses and events as length-prefixed ZooKeeper frames. The caller must release the buffers. */
final class ReplyEncoder {
    private static final int NOTIFICATION_XID = -1;
    private static final int AUTHENTICATION_XID = -4;

    /** The bytes reserved for the header, and for the stat that follows a znode's data. */
    private static final int HEADER_AND_STAT_BYTES = 128;

    /** {@code KeeperState.SyncConnected}. */
    private static final int CONNECTED = 3;

    private static final int PASSWORD_BYTES = 16;

    /**
     * ZooKeeper's {@code Code.RuntimeInconsistency}. In a failed multi, every operation after the failed one has this
     * result.
     */
    private static final int NOT_TRIED = -2;

    private static final int NO_WATCHER = -121;
    private static final int AUTH_FAILED = -115;
    private static final int RECONFIG_DISABLED = -123;

    /**
     * ZooKeeper's {@code Code.SessionClosedRequireSaslAuth}. Despite its name, the code is also sent when the required
     * authentication scheme is not SASL.
     */
    private static final int AUTHENTICATION_REQUIRED = -124;

    /**
     * Supplies the channel's current allocator. The allocator is not cached, because the channel switches to a
     * different one while it has a large backlog.
     */
    private final Supplier<ByteBufAllocator> allocator;

    ReplyEncoder(Supplier<ByteBufAllocator> allocator) {
        this.allocator = allocator;
    }

    /**
     * Encodes the response to a successful connect request.
     *
     * @param withReadOnly whether the request had the readOnly flag; the client expects the flag back only in that case
     */
    ByteBuf connected(ServerReply.SessionOpened opened, boolean withReadOnly, boolean readOnly) {
        return connected(
                opened.timeoutMillis(),
                ZooKeeperSessions.toWire(opened.session()),
                opened.password(),
                withReadOnly,
                readOnly);
    }

    /** The response for an unknown session or a wrong session password. */
    ByteBuf notConnected(boolean withReadOnly) {
        return connected(0, 0, new byte[PASSWORD_BYTES], withReadOnly, false);
    }

    private ByteBuf connected(
            int timeoutMillis, long session, byte[] password, boolean withReadOnly, boolean readOnly) {
        ByteBuf out = begin();
        out.writeInt(0).writeInt(timeoutMillis).writeLong(session);
        writeBytes(out, password);
        if (withReadOnly) {
            out.writeBoolean(readOnly);
        }
        return end(out);
    }

    /**
     * Encodes an authentication failure. This frame puts the client into the state {@code AuthFailed}, even if the
     * client is waiting for the response to another request.
     */
    ByteBuf notAuthenticated(Zxid applied) {
        ByteBuf out = begin();
        out.writeInt(AUTHENTICATION_XID).writeLong(applied.value()).writeInt(AUTH_FAILED);
        return end(out);
    }

    /** The error response for a client that has not met this peer's authentication requirement. */
    ByteBuf authenticationRequired(PendingZooKeeperRequest requested, Zxid applied) {
        ByteBuf out = begin();
        out.writeInt(requested.xid()).writeLong(applied.value()).writeInt(AUTHENTICATION_REQUIRED);
        return end(out);
    }

    /** Appends the frame of an event. */
    static void writeEvent(ByteBuf out, WatchedEvent event) {
        int start = out.writerIndex();
        out.writeInt(0);
        out.writeInt(NOTIFICATION_XID).writeLong(event.zxid()).writeInt(0);
        out.writeInt(
                switch (event.kind()) {
                    case CREATED -> 1;
                    case DELETED -> 2;
                    case DATA_CHANGED -> 3;
                    case CHILDREN_CHANGED -> 4;
                });
        out.writeInt(CONNECTED);
        writeString(out, event.path());
        out.setInt(start, out.writerIndex() - start - Integer.BYTES);
    }

    /**
     * Encodes the response to a request.
     *
     * @param applied the zxid for the response header; the client has been sent all watch events up to it
     */
    ByteBuf answer(PendingZooKeeperRequest requested, ServerReply reply, Zxid applied) {
        long size = ResponseSize.counted(reply);
        ByteBuf out = size == 0 ? begin() : begin((int) size);
        out.writeInt(requested.xid()).writeLong(applied.value());
        boolean absent = reply instanceof ServerReply.Existence existence && existence.stat() == null;
        if (reply instanceof Refused refused
                && requested.operation() == OpCode.MULTI
                && refused.code() != ErrorCode.MALFORMED
                && refused.code() != ErrorCode.READ_ONLY) {
            out.writeInt(0);
            writeRefusedMulti(out, requested, refused);
        } else if (reply instanceof Refused refused) {
            out.writeInt(code(requested.operation(), refused.code()));
            if (requested.operation() == OpCode.SASL) {
                out.writeInt(0); // clients read a token even after an error
            }
        } else if (reply instanceof ServerReply.WatchesFound found && !found.found()) {
            out.writeInt(NO_WATCHER);
        } else if (absent) {
            out.writeInt(code(ErrorCode.NO_NODE));
        } else {
            out.writeInt(0);
            writeBody(out, requested, reply);
        }
        return end(out);
    }

    private static void writeBody(ByteBuf out, PendingZooKeeperRequest requested, ServerReply reply) {
        if (requested.operation() == OpCode.SYNC) {
            writeString(out, requested.path());
        } else if (reply instanceof ServerReply.MultiDone done) {
            writeMulti(out, requested.operations(), done.results());
        } else if (reply instanceof ServerReply.Created created) {
            writeString(out, created.path().value());
            if (requested.operation() != OpCode.CREATE) {
                writeStat(out, created.stat());
            }
        } else if (reply instanceof ServerReply.DataSet set) {
            writeStat(out, set.stat());
        } else if (reply instanceof ServerReply.AclSet set) {
            writeStat(out, set.stat());
        } else if (reply instanceof ServerReply.Access access) {
            writeAcl(out, requested.path().equals(ConfigZnode.PATH) ? ConfigZnode.ACL : access.acl());
            writeStat(out, access.stat());
        } else if (reply instanceof ServerReply.Data data) {
            writeBytes(out, data.data());
            writeStat(out, data.stat());
        } else if (reply instanceof ServerReply.Existence existence) {
            writeStat(out, Objects.requireNonNull(existence.stat()));
        } else if (reply instanceof ServerReply.ChildNames names) {
            writeStrings(out, names.names());
            if (requested.operation() == OpCode.GET_CHILDREN_2) {
                writeStat(out, names.stat());
            }
        } else if (reply instanceof ServerReply.ForZooKeeper found) {
            writeFound(out, requested, found);
        } else if (requested.operation() == OpCode.ADD_WATCH) {
            out.writeInt(0);
        } else if (requested.operation() == OpCode.WHO_AM_I) {
            writeIdentities(out, requested.connection().identities().known());
        } else if (requested.operation() == OpCode.SASL) {
            writeBytes(out, requested.connection().saslAnswer());
        } // All other responses consist of the header only.
    }

    private static void writeFound(ByteBuf out, PendingZooKeeperRequest requested, ServerReply.ForZooKeeper found) {
        if (found instanceof ServerReply.Counted counted) {
            out.writeInt(counted.count());
        } else if (found instanceof ServerReply.Paths paths) {
            writeStrings(out, paths.paths());
        } else if (found instanceof ServerReply.AllRead all) {
            writeReads(out, requested.operations(), all.replies());
        }
    }

    private static void writeAcl(ByteBuf out, @Nullable List<Acl> acl) {
        List<Acl> entries = acl == null ? List.of(Acl.OPEN) : acl;
        out.writeInt(entries.size());
        for (Acl entry : entries) {
            out.writeInt(entry.permissions());
            writeString(out, entry.identity().scheme());
            writeString(out, entry.identity().id());
        }
    }

    /** Writes the client's identities. For a digest identity, it writes the user name but never the password hash. */
    private static void writeIdentities(ByteBuf out, List<Identity> identities) {
        out.writeInt(identities.size());
        for (Identity identity : identities) {
            writeString(out, identity.scheme());
            boolean digest = identity.scheme().equals("digest");
            writeString(out, digest ? identity.id().split(":", 2)[0] : identity.id());
        }
    }

    private static void writeReads(ByteBuf out, List<Integer> operations, List<ServerReply> replies) {
        for (int i = 0; i < operations.size(); i++) {
            if (replies.get(i) instanceof Refused refused) {
                writeError(out, code(refused.code()));
                continue;
            }
            out.writeInt(operations.get(i)).writeBoolean(false).writeInt(0);
            if (replies.get(i) instanceof ServerReply.Data data) {
                writeBytes(out, data.data());
                writeStat(out, data.stat());
            } else if (replies.get(i) instanceof ServerReply.ChildNames names) {
                writeStrings(out, names.names());
            }
        }
        writeEndOfMulti(out);
    }

    private static void writeError(ByteBuf out, int code) {
        out.writeInt(OpCode.ERROR).writeBoolean(false).writeInt(code).writeInt(code);
    }

    private static void writeMulti(ByteBuf out, List<Integer> operations, List<OperationResult> results) {
        for (int i = 0; i < operations.size(); i++) {
            int operation = operations.get(i);
            out.writeInt(operation).writeBoolean(false).writeInt(0);
            OperationResult result = results.get(i);
            if (result instanceof OperationResult.Created created) {
                writeString(out, created.path().value());
                if (operation == OpCode.CREATE_2) {
                    writeStat(out, created.stat());
                }
            } else if (result instanceof OperationResult.DataSet set) {
                writeStat(out, set.stat());
            }
        }
        writeEndOfMulti(out);
    }

    /**
     * Writes one result per operation: 0 before the failed operation, the error code for the failed operation, and
     * NOT_TRIED after it.
     */
    private static void writeRefusedMulti(ByteBuf out, PendingZooKeeperRequest requested, Refused refused) {
        Integer reported = refused.failedOperation();
        int failed = reported == null ? Math.max(0, requested.failedOperation()) : reported;
        for (int i = 0; i < requested.operations().size(); i++) {
            writeError(out, i < failed ? 0 : i == failed ? code(refused.code()) : NOT_TRIED);
        }
        writeEndOfMulti(out);
    }

    private static void writeEndOfMulti(ByteBuf out) {
        out.writeInt(-1).writeBoolean(true).writeInt(-1);
    }

    private static int code(int operation, ErrorCode code) {
        return switch (operation) {
            case OpCode.AUTH, OpCode.SASL -> AUTH_FAILED;
            case OpCode.RECONFIG -> RECONFIG_DISABLED;
            default -> code(code);
        };
    }

    /** Maps an error to ZooKeeper's error code. */
    static int code(ErrorCode code) {
        return switch (code) {
            case NO_NODE -> -101;
            case NO_AUTH -> -102;
            case BAD_VERSION -> -103;
            case NO_CHILDREN_FOR_EPHEMERALS -> -108;
            case NODE_EXISTS -> -110;
            case NOT_EMPTY -> -111;
            case SESSION_EXPIRED -> -112;
            case INVALID_ACL -> -114;
            case READ_ONLY -> -119;
            case QUOTA_EXCEEDED -> -125;
            // Clients before 3.7 do not know QuotaExceeded, and throw a NullPointerException for an unknown code.
            case TOO_MANY_EPHEMERALS, TREE_FULL, LIMIT_REACHED, REPLY_TOO_LARGE -> -8;
            case UNIMPLEMENTED -> -6;
            case MALFORMED -> -5;
            case BAD_ARGUMENTS, TOO_LARGE -> -8;
            default -> -1;
        };
    }

    static void writeStat(ByteBuf out, Stat stat) {
        out.writeLong(stat.czxid().value()).writeLong(stat.mzxid().value());
        out.writeLong(stat.ctime()).writeLong(stat.mtime());
        out.writeInt(stat.version()).writeInt(stat.cversion()).writeInt(stat.aversion());
        out.writeLong(ZooKeeperSessions.toWire(stat.ephemeralOwner()));
        out.writeInt(stat.dataLength()).writeInt(stat.numChildren());
        out.writeLong(stat.pzxid().value());
    }

    private static void writeStrings(ByteBuf out, List<String> values) {
        out.writeInt(values.size());
        if (values instanceof EncodedStrings encoded) {
            out.writeBytes(encoded.array(), 0, encoded.byteCount());
        } else {
            values.forEach(value -> writeString(out, value));
        }
    }

    private static void writeString(ByteBuf out, String value) {
        writeBytes(out, value.getBytes(StandardCharsets.UTF_8));
    }

    private static void writeBytes(ByteBuf out, byte @Nullable [] bytes) {
        if (bytes == null) {
            out.writeInt(-1);
        } else {
            out.writeInt(bytes.length).writeBytes(bytes);
        }
    }

    /** Allocates a frame with a placeholder for its length. */
    private ByteBuf begin() {
        return allocator.get().buffer().writeInt(0);
    }

    /**
     * Allocates a frame for a large response.
     *
     * @param bytes the expected size of the data or names; growing the buffer later would briefly double its memory
     */
    private ByteBuf begin(int bytes) {
        return allocator.get().buffer(HEADER_AND_STAT_BYTES + bytes).writeInt(0);
    }

    private static ByteBuf end(ByteBuf out) {
        return out.setInt(0, out.readableBytes() - Integer.BYTES);
    }
}
