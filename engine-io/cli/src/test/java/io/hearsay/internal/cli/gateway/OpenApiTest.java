package io.hearsay.internal.cli.gateway;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

class OpenApiTest
{
    private final String text;
    private final Map<String, Object> document;

    OpenApiTest() throws IOException
    {
        try (InputStream input = Gateway.class.getResourceAsStream("openapi.json"))
        {
            text = new String(input.readAllBytes(), UTF_8);
        }
        document = TestGateway.json(text);
    }

    @Test
    void shouldDescribeExactlyTheRoutesAndTheirParameters()
    {
        final Set<String> documented = new TreeSet<>();
        ((Map<?, ?>)document.get("paths")).forEach((path, item) -> ((Map<?, ?>)item).forEach((method, operation) ->
        {
            if (!method.equals("parameters"))
            {
                documented.add(String.join(" ", method.toString(), path.toString(), parameters(item, "path"),
                    parameters(operation, "query"), String.valueOf(find(operation, "requestBody") != null)));
            }
        }));

        try (Hearsay node = Hearsay.builder().insecure(true).build())
        {
            assertEquals(
                Gateway.routes(node, Map.of(), 0).stream().map(OpenApiTest::describe)
                    .collect(Collectors.toCollection(TreeSet::new)),
                documented);
        }
    }

    private static String describe(final Route route)
    {
        final Stream<String> names = route.segments().stream()
            .filter(segment -> segment.startsWith("{")).map(segment -> segment.replaceAll("[{}]", ""));
        return String.join(" ", route.method().asciiName().toLowerCase(), route.path(), names.toList().toString(),
            route.query().toString(), String.valueOf(route.maxBodyLength() > 0));
    }

    private static String parameters(final Object owner, final String location)
    {
        final List<?> parameters = find(owner, "parameters") instanceof List<?> list ? list : List.of();
        return parameters.stream().filter(parameter -> find(parameter, "in").equals(location))
            .map(parameter -> find(parameter, "name")).toList().toString();
    }

    @Test
    void shouldListEveryTypeOfProblem()
    {
        assertEquals(Arrays.stream(Problem.Type.values()).map(Problem.Type::uri).toList(),
            find(document, "components/schemas/Problem/properties/type/enum"));
    }

    @Test
    void shouldResolveEveryReference()
    {
        Pattern.compile("\"#/([^\"]+)\"").matcher(text).results()
            .forEach(reference -> assertNotNull(find(document, reference.group(1)), reference.group()));
    }

    private static Object find(final Object root, final String path)
    {
        Object current = root;
        for (final String name : path.split("/"))
        {
            current = ((Map<?, ?>)current).get(name);
        }
        return current;
    }
}
