package io.hearsay.internal.spring;

import java.io.IOException;
import java.util.function.Supplier;

import io.hearsay.internal.metrics.StatusPage;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * Serves the status page at {@code /actuator/hearsay}, and its data at the subpaths {@code metrics}, {@code status}
 * and {@code inventory}.
 */
@WebEndpoint(id = "hearsay")
public final class HearsayEndpoint
{
    private final Supplier<StatusPage> page;

    public HearsayEndpoint(final Supplier<StatusPage> page)
    {
        this.page = page;
    }

    @ReadOperation(produces = "text/html;charset=utf-8")
    String page() throws IOException
    {
        return StatusPage.html();
    }

    @ReadOperation(produces = "text/plain;charset=utf-8")
    String text(@Selector final String name) throws IOException
    {
        return switch (name)
        {
            case "metrics" -> page.get().metrics();
            case "status" -> page.get().status().text();
            case "inventory" -> page.get().inventory();
            default -> null; // Spring Boot Actuator turns a null return value into an HTTP 404 response.
        };
    }
}
