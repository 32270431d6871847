package io.fluxkeeper.core.replica.context;

import io.fluxkeeper.core.replica.contract.ReplyHandle;

/**
 * The reply handle of a request from one processor to another. The reply stays inside the replica and is delivered
 * synchronously. The replica tests the handle of every reply with {@code instanceof InternalReplyHandle}. That test is
 * cheaper for a class than for an interface, so this type is an abstract class.
 */
public abstract class InternalReplyHandle implements ReplyHandle {}
