/** The work of a peer's store thread, without the thread: the server and both simulators run {@link io.fluxkeeper.core.worker.StoreWorker}. */
@NullMarked
package io.fluxkeeper.core.worker;

import org.jspecify.annotations.NullMarked;
