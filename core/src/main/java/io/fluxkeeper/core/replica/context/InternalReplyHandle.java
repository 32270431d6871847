package io.fluxkeeper.core.replica.context;

import io.fluxkeeper.core.replica.contract.ReplyHandle;

/**
 * The reply handle of a request from one processor to another. The reply stays inside the replica and is delivered
 * synchronously. This is a class because every reply is tested with {@code instanceof}, which is cheaper for a class
 * than for an interface.
 */
public abstract class InternalReplyHandle implements ReplyHandle {}
