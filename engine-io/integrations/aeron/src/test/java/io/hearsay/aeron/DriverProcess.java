package io.hearsay.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.hearsay.engine.ChildJvm;

/**
 * A child process that runs an Aeron media driver until it is killed.
 */
public final class DriverProcess
{
    private DriverProcess()
    {
    }

    /**
     * Starts the media driver.
     *
     * @param args the media driver directory.
     */
    public static void main(final String[] args)
    {
        ChildJvm.endWithParent();
        MediaDriver.launch(BridgeFixture.driverContext(args[0])
            .threadingMode(ThreadingMode.SHARED)
            .errorHandler((error) -> System.out.println("error " + error)));
        System.out.println("ready");
    }
}
