package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.fluxkeeper.core.znode.ZnodePath;

/** One of several reads of the same moment. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "read")
@JsonSubTypes({
    @JsonSubTypes.Type(value = ReadOperation.Get.class, name = "get"),
    @JsonSubTypes.Type(value = ReadOperation.Exists.class, name = "exists"),
    @JsonSubTypes.Type(value = ReadOperation.Children.class, name = "children"),
    @JsonSubTypes.Type(value = ReadOperation.GetAcl.class, name = "acl")
})
public sealed interface ReadOperation {
    ZnodePath path();

    /** The same alone. */
    ClientRequest.ReadRequest alone();

    /** Data and stat. */
    record Get(ZnodePath path) implements ReadOperation {
        @Override
        public ClientRequest.ReadRequest alone() {
            return new ClientRequest.GetData(path, ReadStamp.NONE);
        }
    }

    /** The stat, if the znode exists. */
    record Exists(ZnodePath path) implements ReadOperation {
        @Override
        public ClientRequest.ReadRequest alone() {
            return new ClientRequest.Exists(path, ReadStamp.NONE);
        }
    }

    /** The names of all children. */
    record Children(ZnodePath path) implements ReadOperation {
        @Override
        public ClientRequest.ReadRequest alone() {
            return new ClientRequest.Children(path, null, null, ReadStamp.NONE);
        }
    }

    /** The access control list. */
    record GetAcl(ZnodePath path) implements ReadOperation {
        @Override
        public ClientRequest.ReadRequest alone() {
            return new ClientRequest.GetAcl(path, ReadStamp.NONE);
        }
    }
}
