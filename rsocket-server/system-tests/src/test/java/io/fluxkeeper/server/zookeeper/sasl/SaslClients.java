package io.fluxkeeper.server.zookeeper.sasl;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.Id;

/** Connects clients one after another, each with its own JAAS section. The first creates a znode that it owns. */
final class SaslClients {
    private static final String SAYS = "client ";

    private SaslClients() {}

    /**
     * Runs a test class in a separate process.
     *
     * @return the reported result of each client
     */
    static List<String> run(Class<?> main, Path log, List<String> options, List<String> arguments) {
        return Launcher.java("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", options)
                .main(main, arguments)
                .errorsTo(log)
                .run()
                .output()
                .lines()
                .filter(line -> line.startsWith(SAYS))
                .map(line -> line.substring(SAYS.length()))
                .toList();
    }

    /**
     * The entry point of the child process.
     *
     * @param arguments an address and the JAAS sections, each optionally with a different server name
     */
    public static void main(String[] arguments) throws Exception {
        comeAndSay(arguments[0], List.of(arguments).subList(1, arguments.length));
        System.exit(0);
    }

    static void comeAndSay(String address, List<String> sections) throws Exception {
        for (String section : sections) {
            System.out.println(SAYS + section + ": " + come(address, section));
        }
    }

    private static String come(String address, String section) throws IOException, InterruptedException {
        ZKClientConfig config = new ZKClientConfig();
        String[] sectionAndServer = section.split(" ");
        config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, sectionAndServer[0]);
        if (sectionAndServer.length > 1) {
            config.setProperty(ZKClientConfig.ZOOKEEPER_SERVER_PRINCIPAL, sectionAndServer[1]);
        }
        BlockingQueue<KeeperState> states = new LinkedTransferQueue<>();
        ZooKeeper client = new ZooKeeper(address, 30_000, event -> states.add(event.getState()), config);
        try {
            KeeperState state = states.poll(SOON.toSeconds(), TimeUnit.SECONDS);
            if (state == KeeperState.SyncConnected) {
                state = states.poll(SOON.toSeconds(), TimeUnit.SECONDS);
            }
            return state == KeeperState.SaslAuthenticated ? names(client) + " " + use(client) : String.valueOf(state);
        } finally {
            client.close();
        }
    }

    private static List<String> names(ZooKeeper client) throws InterruptedException {
        return client.whoAmI().stream()
                .filter(known -> !known.getAuthScheme().equals("ip"))
                .map(known -> known.getAuthScheme() + ":" + known.getUser())
                .toList();
    }

    private static String use(ZooKeeper client) throws InterruptedException {
        try {
            if (client.exists("/mine", false) == null) {
                client.create("/mine", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            }
            client.getData("/mine", false, null);
            Id owner = client.getACL("/mine", null).get(0).getId();
            return "reads what is of " + owner.getScheme() + ":" + owner.getId();
        } catch (KeeperException refused) {
            return refused.code().toString();
        }
    }
}
