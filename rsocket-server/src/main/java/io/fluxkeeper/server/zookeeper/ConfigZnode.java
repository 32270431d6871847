package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.contract.ResponseSize;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.front.FrontServices;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;

/**
 * Maintains the znode that lists the ensemble's addresses for ZooKeeper clients. Curator watches this znode and
 * connects to the listed addresses. Each peer with a ZooKeeper port registers that port at startup. Each such peer also
 * periodically removes the entries of former members, which cannot remove themselves.
 */
final class ConfigZnode implements Disposable {
    static final String PATH = "/zookeeper/config";

    /** The znode's ACL: read-only for everyone. */
    static final List<Acl> ACL = List.of(new Acl(Acl.READ, Identity.ANYONE));

    private static final Logger LOG = LoggerFactory.getLogger(ConfigZnode.class);
    private static final ZnodePath ZNODE = new ZnodePath(PATH);
    private static final String VERSION = "version=";
    private static final Pattern SERVER = Pattern.compile("^server\\.(\\d{1,3})=", Pattern.MULTILINE);
    private static final byte[] NO_PASSWORD = {};

    /**
     * The delay between attempts to register. An attempt can fail because the ensemble has no leader yet, or because
     * another peer updates the znode at the same time.
     */
    private static final long RETRY_MILLIS = 500;

    static final long RECHECK_MILLIS = 30_000;

    private final FrontServices front;
    private final EventLoop loop;
    private final PeerId peer;
    private final @Nullable HostPort address;
    private final boolean onlyIfListed;
    private final long number;
    private boolean warned;

    /**
     * The number of registration attempts so far. The value is negated after a success, so that late replies and retry
     * timers no longer match it and are ignored.
     */
    private int attempts;

    /**
     * The current members, or null if membership is still defined only by the peers' startup configuration. While this
     * field is null, the entries of other peers stay in the znode, because an absent peer may still return.
     */
    private @Nullable Set<PeerId> members;

    private boolean observer;

    private volatile boolean disposed;

    /**
     * Creates the task that keeps one peer's entry in {@code /zookeeper/config} up to date.
     *
     * @param address the address to advertise, or null to leave this peer unlisted
     * @param onlyIfListed whether to advertise only if the znode already lists a server
     */
    ConfigZnode(FrontServices front, EventLoop loop, PeerId peer, @Nullable HostPort address, boolean onlyIfListed) {
        this.onlyIfListed = onlyIfListed;
        this.front = front;
        this.loop = loop;
        this.peer = peer;
        this.address = address;
        this.number = front.port().nextNumber();
    }

    /** Registers this peer, and retries until that succeeds. Call on the event loop. */
    void register() {
        if (disposed || loop.isShuttingDown()) {
            return;
        }
        int thisTry = ++attempts;
        submit(new ClientRequest.ListMembers(), thisTry);
        Future<?> _ = loop.schedule(
                () -> {
                    if (attempts == thisTry) {
                        register();
                    }
                },
                RETRY_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    @Override
    public void dispose() {
        disposed = true;
    }

    private record AttemptHandle(ConfigZnode znode, int thisTry) implements ReplyHandle {
        @Override
        public void deliver(ServerReply reply, Zxid applied) {
            znode.front.port().outboxOf(znode.loop).add(() -> znode.answered(reply, thisTry));
        }
    }

    private void submit(ClientRequest request, int thisTry) {
        boolean _ = front.mailbox()
                .client(new ReplicaInput.Requested(
                        number, new AttemptHandle(this, thisTry), request, NO_PASSWORD, List.of(Identity.SUPER)));
    }

    private void answered(ServerReply reply, int thisTry) {
        front.mailbox().internal(new ReplicaInput.ResponsesSent(number, ResponseSize.counted(reply)));
        if (attempts != thisTry) {
            return;
        }
        if (reply instanceof ServerReply.Members list) {
            observer = list.members().stream()
                    .anyMatch(member ->
                            member.peer().equals(peer) && member.wanted().equals("observer"));
            members = list.version() == null
                    ? null
                    : list.members().stream()
                            .filter(member ->
                                    member.address() != null || member.wanted().equals("none"))
                            .map(ServerReply.Member::peer)
                            .collect(Collectors.toSet());
            submit(new ClientRequest.GetData(ZNODE, ReadStamp.NONE), thisTry);
        } else if (reply instanceof ServerReply.Data data) {
            String before = text(data.data());
            String after = with(without(before, members), peer, addressToList(before), observer);
            if (after.equals(before)) {
                onRegistered();
            } else {
                byte[] bytes = after.getBytes(StandardCharsets.UTF_8);
                submit(new ClientRequest.SetData(ZNODE, bytes, data.stat().version(), null), thisTry);
            }
        } else if (reply instanceof ServerReply.DataSet) {
            onRegistered();
        } // After any other reply, the timer starts a new attempt.
    }

    private @Nullable HostPort addressToList(String listed) {
        if (onlyIfListed && !SERVER.matcher(listed).find()) {
            return null;
        }
        if (onlyIfListed && !warned) {
            warned = true;
            LOG.warn(
                    "This ensemble advertises its addresses in {}. Older Curator versions, such as 5.2 and 5.5, adopt them"
                            + " and lose their chroot, which can give a lock two holders. Set zookeeper.advertised to off on every"
                            + " peer, or to auto if your clients rely on the list",
                    PATH);
        }
        return address;
    }

    private void onRegistered() {
        int last = attempts;
        attempts = -last; // ignore late replies to earlier attempts
        Future<?> _ = loop.schedule(
                () -> {
                    attempts = last;
                    register();
                },
                RECHECK_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** Returns the text without the entries of non-members. If {@code members} is null, all entries are kept. */
    static String without(String text, @Nullable Set<PeerId> members) {
        String left = text;
        Matcher servers = SERVER.matcher(text);
        while (members != null && servers.find()) {
            PeerId peer = new PeerId(Integer.parseInt(servers.group(1)));
            left = members.contains(peer) ? left : with(left, peer, null, false);
        }
        return left;
    }

    private static String text(byte @Nullable [] data) {
        return data == null ? "" : new String(data, StandardCharsets.UTF_8);
    }

    /**
     * Makes up a second port number, because ZooKeeper's parser requires distinct quorum and election ports. Clients
     * use neither field.
     */
    private static int otherPort(int port) {
        return port == 1 ? 2 : port - 1;
    }

    private static String server(HostPort address, boolean observer) {
        int port = address.port();
        return address.host() + ":" + port + ":" + otherPort(port) + (observer ? ":observer;" : ":participant;")
                + address.host() + ":" + port;
    }

    /**
     * Returns the text with the peer's entry set to the address, or removed if the address is null. Uses ZooKeeper's
     * format, which also lists peer ports.
     */
    static String with(String text, PeerId peer, @Nullable HostPort address, boolean observer) {
        TreeMap<String, String> servers = new TreeMap<>();
        long version = 0;
        for (String line : text.split("\n")) {
            int equals = line.indexOf('=');
            if (line.startsWith(VERSION)) {
                version = Long.parseLong(line.substring(VERSION.length()), 16);
            } else if (equals > 0) {
                servers.put(line.substring(0, equals), line.substring(equals + 1));
            }
        }
        String name = "server." + peer.value();
        String before = address == null ? servers.remove(name) : servers.put(name, server(address, observer));
        if (Objects.equals(before, servers.get(name))) {
            return text;
        }
        StringBuilder changed = new StringBuilder();
        servers.forEach(
                (key, value) -> changed.append(key).append('=').append(value).append('\n'));
        return changed.append(VERSION).append(Long.toHexString(version + 1)).toString();
    }
}
