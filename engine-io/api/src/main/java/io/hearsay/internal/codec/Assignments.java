package io.hearsay.internal.codec;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.hearsay.internal.codec.Introspection.Mutator;
import io.hearsay.internal.codec.JsonClass.JsonField;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Proves from the bytecode of a class that its creator and setters store each argument in its field, unchanged. It
 * follows the arguments and the new object through the operand stack, and gives up at any use that it does not know.
 * <p>
 * An argument may be checked for null, and a collection may be copied with <code>copyOf</code>, because the outcome
 * depends only on what the {@link VerifiedShapes} distinguish. Other code must not branch or see an argument, since it
 * could reject a value that the application has assigned in another way. The exception is the canonical constructor of
 * a record, which may inspect immutable arguments: it has accepted the same ones when the original was created.
 * <p>
 * A constructor without parameters is not examined, because the setters overwrite what it has stored.
 */
@NullMarked
final class Assignments
{
    private static final int MAX_CALL_DEPTH = 16;
    private static final ClassFile PARSER =
        ClassFile.of(ClassFile.DebugElementsOption.DROP_DEBUG, ClassFile.LineNumbersOption.DROP_LINE_NUMBERS);
    /** These methods return nothing, their first argument, or an equal collection. They throw only for null. */
    private static final Set<String> PRESERVING_METHODS = Set.of(
        "java/util/Objects.requireNonNull", "java/util/List.copyOf", "java/util/Set.copyOf", "java/util/Map.copyOf",
        "kotlin/jvm/internal/Intrinsics.checkNotNullParameter", "kotlin/jvm/internal/Intrinsics.checkNotNull",
        "kotlin/jvm/internal/Intrinsics.checkNotNullExpressionValue");

    private final Class<?> type;
    private final List<Field> fields;
    private final Map<Class<?>, ClassModel> models = new HashMap<>();
    /** What the creator or setter that is being examined has stored in each field. */
    private final Map<Field, Value> stored = new HashMap<>();
    private boolean isCreated;

    private sealed interface Value
    {
    }

    /** The decoded value of a field. */
    private record Argument(Field field) implements Value
    {
        /** The generated method would leave this class in a cache of the JDK, which retains the class loader. */
        @Override
        public boolean equals(final @Nullable Object other)
        {
            return other instanceof Argument argument && field.equals(argument.field);
        }

        @Override
        public int hashCode()
        {
            return field.hashCode();
        }
    }

    private enum Symbol implements Value
    {
        /** The object that is being decoded. */
        THIS,
        /** Any value through which neither the object nor a mutable argument can be reached. */
        OTHER
    }

    private Assignments(final Class<?> type, final List<Field> fields)
    {
        this.type = type;
        this.fields = fields;
    }

    /** Returns true if the fields provably receive the values that Jackson decodes for them. */
    static boolean areUnchanged(final Class<?> type, final List<JsonField> fields)
    {
        final Map<Executable, List<Value>> calls = new HashMap<>();
        for (final JsonField field : fields)
        {
            final Mutator mutator = field.property() == null ? null : field.property().mutator();
            if (mutator != null && mutator.member() instanceof Executable code && code.getParameterCount() > 0)
            {
                calls.computeIfAbsent(code, ignore -> others(code.getParameterCount()))
                    .set(mutator.parameterIndex(), new Argument(field.field()));
            }
            else if (mutator == null || !mutator.member().equals(field.field()))
            {
                return false;
            }
        }

        try
        {
            calls.forEach(new Assignments(type, fields.stream().map(JsonField::field).toList())::prove);
            return true;
        }
        catch (final IllegalArgumentException ignore)
        {
            return false; // The parser reports a class file that it does not support in the same way.
        }
    }

    private void prove(final Executable code, final List<Value> arguments)
    {
        final boolean isFactory = Modifier.isStatic(code.getModifiers());
        final boolean isSetter = code instanceof Method && !isFactory;
        final Class<?> resultType = code instanceof Method method ? method.getReturnType() : void.class;
        final MethodTypeDesc descriptor = descriptorOf(resultType, code.getParameterTypes());
        final String name = code instanceof Method ? code.getName() : ConstantDescs.INIT_NAME;
        stored.clear();
        isCreated = !isFactory;
        final Value result = call(code.getDeclaringClass(), name, descriptor, isSetter, arguments, 0);

        require(!isFactory || result == Symbol.THIS);
        for (final Field field : fields)
        {
            final Value value = stored.get(field);
            if (arguments.contains(new Argument(field)))
            {
                require(new Argument(field).equals(value));
            }
            else
            {
                // A creator may initialize a field, because it runs before the field's setter.
                require(value == null || (value == Symbol.OTHER && !isSetter));
            }
        }
    }

    /** Follows a static method, or a method or constructor of the object, and returns its result. */
    private Value call(
        final Class<?> owner,
        final String name,
        final MethodTypeDesc descriptor,
        final boolean isVirtual,
        final List<Value> arguments,
        final int depth)
    {
        require(depth < MAX_CALL_DEPTH && owner.isAssignableFrom(type));
        if (name.equals(ConstantDescs.INIT_NAME) && (owner == Object.class || owner == Record.class))
        {
            return Symbol.OTHER;
        }

        MethodModel method = findMethod(owner, name, descriptor);
        if (isVirtual && !method.flags().has(AccessFlag.PRIVATE))
        {
            // A method of another package might not override this one.
            require(method.flags().has(AccessFlag.PUBLIC) || method.flags().has(AccessFlag.PROTECTED) ||
                owner.getPackageName().equals(type.getPackageName()));
            method = findMethod(type, name, descriptor);
        }

        final List<Value> locals = new ArrayList<>();
        if (!method.flags().has(AccessFlag.STATIC))
        {
            locals.add(Symbol.THIS);
        }
        for (int i = 0; i < arguments.size(); i++)
        {
            locals.addAll(Collections.nCopies(TypeKind.from(descriptor.parameterType(i)).slotSize(), arguments.get(i)));
        }
        final boolean isCanonical = type.isRecord() && name.equals(ConstantDescs.INIT_NAME) &&
            descriptor.equals(canonicalDescriptor()) && arguments.stream().allMatch(Argument.class::isInstance);
        return new Frame(locals, isCanonical, depth).run(method.code().orElseThrow(IllegalArgumentException::new));
    }

    private MethodTypeDesc canonicalDescriptor()
    {
        return descriptorOf(
            void.class, Arrays.stream(type.getRecordComponents()).map(RecordComponent::getType).toArray(Class[]::new));
    }

    private MethodModel findMethod(final Class<?> owner, final String name, final MethodTypeDesc descriptor)
    {
        return hierarchyOf(owner).flatMap(each -> models.computeIfAbsent(each, Assignments::parse).methods().stream())
            .filter(method -> method.methodName().equalsString(name) && method.methodTypeSymbol().equals(descriptor))
            .findFirst().orElseThrow(IllegalArgumentException::new);
    }

    private Field findField(final MemberRefEntry reference)
    {
        return hierarchyOf(ownerOf(reference)).flatMap(each -> Arrays.stream(each.getDeclaredFields()))
            .filter(field -> reference.name().equalsString(field.getName()))
            .findFirst().orElseThrow(IllegalArgumentException::new);
    }

    private Class<?> ownerOf(final MemberRefEntry reference)
    {
        return hierarchyOf(type).filter(each -> reference.owner().name().equalsString(internalNameOf(each)))
            .findFirst().orElseThrow(IllegalArgumentException::new);
    }

    private static ClassModel parse(final Class<?> type)
    {
        try (InputStream input = type.getResourceAsStream("/" + internalNameOf(type) + ".class"))
        {
            if (input == null)
            {
                throw new IllegalArgumentException();
            }
            return PARSER.parse(input.readAllBytes());
        }
        catch (final IOException ex)
        {
            throw new IllegalArgumentException(ex);
        }
    }

    private static Stream<Class<?>> hierarchyOf(final Class<?> type)
    {
        return Stream.<Class<?>>iterate(type, each -> each != null, Class::getSuperclass);
    }

    private static String internalNameOf(final Class<?> type)
    {
        return type.getName().replace('.', '/');
    }

    private static MethodTypeDesc descriptorOf(final Class<?> result, final Class<?>[] parameters)
    {
        return MethodTypeDesc.ofDescriptor(MethodType.methodType(result, parameters).toMethodDescriptorString());
    }

    private static List<Value> others(final int count)
    {
        return new ArrayList<>(Collections.nCopies(count, Symbol.OTHER));
    }

    /** Abandons the proof unless a condition holds. */
    private static void require(final boolean condition)
    {
        if (!condition)
        {
            throw new IllegalArgumentException();
        }
    }

    /**
     * Visits each instruction of a method once. That covers all paths, because a local variable never changes its
     * {@link Value}, and the stack has only {@link Symbol#OTHER} where paths divide or join.
     */
    private final class Frame
    {
        private final List<Value> locals;
        private final boolean isCanonical;
        private final int depth;
        /** Has one element for each value, even a long. All values below these are {@link Symbol#OTHER}. */
        private final Deque<Value> stack = new ArrayDeque<>();
        private Value result = Symbol.OTHER;

        Frame(final List<Value> locals, final boolean isCanonical, final int depth)
        {
            this.locals = locals;
            this.isCanonical = isCanonical;
            this.depth = depth;
        }

        Value run(final CodeModel code)
        {
            code.forEach(this::execute);
            return result;
        }

        private void execute(final CodeElement element)
        {
            switch (element)
            {
                case LoadInstruction load -> stack.push(local(load.slot()));
                case StoreInstruction store -> require(pop().equals(local(store.slot())));
                case ConstantInstruction _ -> stack.push(Symbol.OTHER);
                case ConvertInstruction _ -> compute(1);
                case OperatorInstruction operator -> compute(isUnary(operator.opcode()) ? 1 : 2);
                case TypeCheckInstruction cast when cast.opcode() == Opcode.CHECKCAST -> stack.push(pop());
                case StackInstruction drop when drop.opcode() == Opcode.POP -> pop();
                case StackInstruction copy when copy.opcode() == Opcode.DUP ->
                    Collections.nCopies(2, pop()).forEach(stack::push);
                case NewObjectInstruction creation -> create(creation);
                case FieldInstruction read when read.opcode() == Opcode.GETSTATIC -> stack.push(Symbol.OTHER);
                case FieldInstruction write when write.opcode() == Opcode.PUTFIELD -> assign(write);
                case InvokeInstruction invocation -> invoke(invocation);
                case InvokeDynamicInstruction invocation -> compute(invocation.typeSymbol().parameterCount());
                case ReturnInstruction exit -> result = exit.typeKind() == TypeKind.VOID ? Symbol.OTHER : pop();
                case BranchInstruction branch when isNullTest(branch.opcode()) ->
                {
                    pop();
                    changePath();
                }
                case BranchInstruction _, LabelTarget _, ThrowInstruction _ -> changePath();
                default -> require(false);
            }
        }

        private void changePath()
        {
            require(isCanonical);
            pop(stack.size()).forEach(this::inspect);
        }

        private void create(final NewObjectInstruction creation)
        {
            final boolean isThis = !isCreated && creation.className().name().equalsString(internalNameOf(type));
            isCreated |= isThis;
            stack.push(isThis ? Symbol.THIS : Symbol.OTHER);
        }

        private void assign(final FieldInstruction write)
        {
            final Value value = pop();
            require(pop() == Symbol.THIS);
            final Value previous = stored.put(findField(write.field()), value);
            // Each path through the constructor of a record assigns each field once, so all paths must agree.
            require(!isCanonical || previous == null || previous.equals(value));
        }

        private void invoke(final InvokeInstruction invocation)
        {
            final MethodTypeDesc descriptor = invocation.typeSymbol();
            final String name = invocation.name().stringValue();
            final List<Value> arguments = pop(descriptor.parameterCount());
            final Value receiver = invocation.opcode() == Opcode.INVOKESTATIC ? Symbol.OTHER : pop();
            Value value = Symbol.OTHER;
            if (receiver == Symbol.THIS)
            {
                final boolean isVirtual = invocation.opcode() != Opcode.INVOKESPECIAL;
                value = call(ownerOf(invocation.method()), name, descriptor, isVirtual, arguments, depth + 1);
            }
            else if (PRESERVING_METHODS.contains(invocation.owner().asInternalName() + "." + name))
            {
                value = arguments.removeFirst();
                arguments.forEach(this::inspect);
            }
            else
            {
                inspect(receiver);
                arguments.forEach(this::inspect);
            }
            if (!descriptor.returnType().equals(ConstantDescs.CD_void))
            {
                stack.push(value);
            }
        }

        private void compute(final int operandCount)
        {
            pop(operandCount).forEach(this::inspect);
            stack.push(Symbol.OTHER);
        }

        /** Passes a value to code that is not followed. */
        private void inspect(final Value value)
        {
            require(value == Symbol.OTHER ||
                (isCanonical && value instanceof Argument(Field field) && ImmutableTypes.contains(field.getType())));
        }

        private Value local(final int slot)
        {
            return slot < locals.size() ? locals.get(slot) : Symbol.OTHER;
        }

        private Value pop()
        {
            return stack.isEmpty() ? Symbol.OTHER : stack.pop();
        }

        private List<Value> pop(final int count)
        {
            final List<Value> values = others(count);
            for (int i = count - 1; i >= 0; i--)
            {
                values.set(i, pop());
            }
            return values;
        }

        private static boolean isNullTest(final Opcode opcode)
        {
            return opcode == Opcode.IFNULL || opcode == Opcode.IFNONNULL;
        }

        private static boolean isUnary(final Opcode opcode)
        {
            return opcode == Opcode.ARRAYLENGTH || opcode.name().endsWith("NEG");
        }
    }
}
