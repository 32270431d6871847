package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.fluxkeeper.core.znode.ZnodePath;

/** One read within a multi-read. All reads of a multi-read see the same state. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "read")
@JsonSubTypes({
    @JsonSubTypes.Type(value = ReadOperation.Get.class, name = "get"),
    @JsonSubTypes.Type(value = ReadOperation.Exists.class, name = "exists"),
    @JsonSubTypes.Type(value = ReadOperation.Children.class, name = "children"),
    @JsonSubTypes.Type(value = ReadOperation.GetAcl.class, name = "acl")
})
public sealed interface ReadOperation {
    ZnodePath path();

    /** Returns the equivalent standalone request. */
    ClientRequest.ReadRequest alone();

    /** Reads the data and stat. */
    record Get(ZnodePath path) implements ReadOperation {
        @Override
        public ClientRequest.ReadRequest alone() {
            return new ClientRequest.GetData(path, ReadStamp.NONE);
        }
    }

    /** Reads the stat, if the znode exists. */
    record Exists(ZnodePath path) implements ReadOperation {
        @Override
        public ClientRequest.ReadRequest alone() {
            return new ClientRequest.Exists(path, ReadStamp.NONE);
        }
    }

    /** Lists the names of all children. */
    record Children(ZnodePath path) implements ReadOperation {
        @Override
        public ClientRequest.ReadRequest alone() {
            return new ClientRequest.Children(path, null, null, ReadStamp.NONE);
        }
    }

    /** Reads the ACL. */
    record GetAcl(ZnodePath path) implements ReadOperation {
        @Override
        public ClientRequest.ReadRequest alone() {
            return new ClientRequest.GetAcl(path, ReadStamp.NONE);
        }
    }
}
