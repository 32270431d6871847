package io.fluxkeeper.server.zookeeper.compared;

import java.io.IOException;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.RequestHeader;

/** ZooKeeper's client, extended to accept large responses and to send any flags with any create call. */
final class UncheckedClient extends ZooKeeper {

    UncheckedClient(String address, int timeoutMillis, Watcher watcher) throws IOException {
        super(address, timeoutMillis, watcher, withLargeResponses());
    }

    private static ZKClientConfig withLargeResponses() {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("jute.maxbuffer", Integer.toString(64 << 20));
        return config;
    }

    /** Returns the created path, or the results of the multi. */
    Object createUnchecked(String path, int opcode, int flags, long ttl, boolean inMulti)
            throws KeeperException, InterruptedException {
        Record create = opcode == OpCode.createTTL
                ? new CreateTTLRequest(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, flags, ttl)
                : new CreateRequest(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, flags);
        if (inMulti) {
            return submit(OpCode.multi, multiOf(opcode, create), new MultiResponse())
                    .getResultList();
        }
        return opcode == OpCode.create
                ? submit(opcode, create, new CreateResponse()).getPath()
                : submit(opcode, create, new Create2Response()).getPath();
    }

    private static Record multiOf(int opcode, Record operation) {
        return new MultiOperationRecord() {
            @Override
            public void serialize(OutputArchive out, String tag) throws IOException {
                new MultiHeader(opcode, false, -1).serialize(out, tag);
                operation.serialize(out, tag);
                new MultiHeader(-1, true, -1).serialize(out, tag);
            }
        };
    }

    private <R extends Record> R submit(int opcode, Record request, R response)
            throws KeeperException, InterruptedException {
        int error = cnxn.submitRequest(new RequestHeader(0, opcode), request, response, null)
                .getErr();
        if (error != 0) {
            throw KeeperException.create(KeeperException.Code.get(error));
        }
        return response;
    }
}
