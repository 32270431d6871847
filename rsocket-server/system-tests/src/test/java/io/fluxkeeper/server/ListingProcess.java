package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;

/** Lists the children of a znode and prints their count. Runs in a separate process so that its heap can be limited. */
final class ListingProcess {
    private ListingProcess() {}

    /** @param args address and path */
    public static void main(String[] args) {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(args[0])
                .withoutSession()
                .connect()
                .block(SOON);
        long count = 0;
        String last = "";
        for (String name : client.raw()
                .childNames(ChildrenSpec.of(args[1]).asOfOneMoment())
                .toIterable(256)) {
            if (name.compareTo(last) <= 0) {
                throw new IllegalStateException(name + " came after " + last);
            }
            last = name;
            count++;
        }
        client.close().block(SOON);
        System.out.println(count + " names");
        System.exit(0);
    }
}
