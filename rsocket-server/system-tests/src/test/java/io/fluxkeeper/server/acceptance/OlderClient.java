package io.fluxkeeper.server.acceptance;

import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** The program that {@link OlderClientsIT} runs with older versions of Curator and ZooKeeper's client. */
final class OlderClient {
    private OlderClient() {}

    public static void main(String[] args) throws Exception {
        try (CuratorFramework curator = CuratorFrameworkFactory.newClient(args[1], new RetryForever(100))) {
            curator.start();
            curator.blockUntilConnected();
            System.out.println("client " + org.apache.zookeeper.Version.getVersion());
            if (args[0].equals("lock")) {
                lockAfterExpiry(curator);
            } else {
                exceedLimit(curator);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static void lockAfterExpiry(CuratorFramework curator) throws Exception {
        // Curator reads /zookeeper/config in the background, and gives no sign when it finds nothing there.
        Thread.sleep(1_500);
        ZooKeeper first = curator.getZookeeperClient().getZooKeeper();
        first.getTestable().injectSessionExpiration();
        while (curator.getZookeeperClient().getZooKeeper() == first) {
            Thread.sleep(20);
        }
        System.out.println("acquired " + new InterProcessMutex(curator, "/lock").acquire(1, TimeUnit.SECONDS));
    }

    private static void exceedLimit(CuratorFramework curator) throws Exception {
        try {
            curator.create().withMode(CreateMode.EPHEMERAL).forPath("/e");
        } catch (KeeperException refused) {
            System.out.println("refused " + refused.code());
        }
    }
}
