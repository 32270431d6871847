package io.fluxkeeper.core.released;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Formats a state as text, exactly as {@code WriteData} in the resources does with a released version's classes. */
public final class StateText {
    private StateText() {}

    /** A peer's state after recovery, before it contacts other peers. */
    static List<String> of(PeerRecovery.Recovered recovered) {
        RecoveredLog log = recovered.log();
        StateMachine state = recovered.state();
        state.tree()
                .values()
                .setSource((name, from, to) -> Arrays.copyOfRange(read(recovered.values(), name), from, to));
        List<String> lines = new ArrayList<>();
        lines.add("membership " + log.membership());
        lines.add("ensemble " + Long.toHexString(log.ensembleId()));
        lines.add("journal " + log.base() + " to " + log.last());
        lines.add("applied " + state.applied());
        lines.add("digest " + HexFormat.of().toHexDigits(state.digest()));
        lines.add("time " + state.lastTimeMillis());
        for (StateMachine.SessionView session : state.sessions()) {
            lines.add("session " + session.id() + " generation " + new Zxid(session.generation()) + " timeout "
                    + session.timeoutMillis() + " window " + session.windowMax() + " writes " + session.lastCxid());
            ServerReply reply = state.recordedReply(session.id(), session.lastCxid());
            lines.add("reply " + (reply == null ? null : reply.getClass().getSimpleName() + " " + reply.zxid()));
        }
        lines.addAll(znodes(
                path -> (ServerReply.Data) state.read(
                        new ClientRequest.GetData(ZnodePath.of(path), ReadStamp.NONE),
                        Integer.MAX_VALUE,
                        List.of(Identity.SUPER)),
                path -> (ServerReply.ChildNames)
                        state.read(new ClientRequest.Children(ZnodePath.of(path), null, null, ReadStamp.NONE))));
        return lines;
    }

    /**
     * The whole tree, parents first.
     *
     * @param data reads a znode
     * @param children lists a znode's children
     */
    public static List<String> znodes(
            Function<String, ServerReply.@Nullable Data> data,
            Function<String, ServerReply.@Nullable ChildNames> children) {
        List<String> lines = new ArrayList<>();
        addZnodes("/", data, children, lines);
        return lines;
    }

    private static void addZnodes(
            String path,
            Function<String, ServerReply.@Nullable Data> data,
            Function<String, ServerReply.@Nullable ChildNames> children,
            List<String> lines) {
        ServerReply.Data znode = data.apply(path);
        Stat stat = znode.stat();
        lines.add("znode " + path + " " + digest(znode.data()) + " czxid " + stat.czxid() + " mzxid " + stat.mzxid()
                + " ctime " + stat.ctime() + " mtime " + stat.mtime() + " version " + stat.version() + " cversion "
                + stat.cversion() + " aversion " + stat.aversion() + " owner "
                + (stat.ephemeralOwner().equals(SessionId.NONE) ? "none" : stat.ephemeralOwner()) + " length "
                + stat.dataLength() + " children " + stat.numChildren() + " pzxid " + stat.pzxid());
        for (String name : children.apply(path).names()) {
            addZnodes((path.equals("/") ? "" : path) + "/" + name, data, children, lines);
        }
    }

    private static byte[] read(BlobFiles files, BlobRef name) {
        byte[] value = new byte[name.length()];
        try {
            BlobFiles.Found found = files.read(name, value);
            if (found != BlobFiles.Found.WHOLE) {
                throw new IOException(name + ": " + found);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
        return value;
    }

    private static String digest(byte @Nullable [] data) {
        try {
            return data == null
                    ? "null"
                    : HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(data));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
